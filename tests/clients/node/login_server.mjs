// A login server: oidc-provider with its own pages, which take any name and password.
// Arguments: issuer, redirect URI, files of certificate and key. The variable CLIENT_SECRET has the secret of the client `trino`.
// `/issue?client=…&name=…` answers with the access token that a client has after a person's login.
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import Provider from "oidc-provider";

const [issuer, redirect, certificate, key] = process.argv.slice(2);
const provider = new Provider(issuer, {
  clients: [
    { client_id: "trino", client_secret: process.env.CLIENT_SECRET, redirect_uris: [redirect] },
    ...["wiki", "bi"].map((name) => ({ client_id: name, client_secret: name, redirect_uris: [redirect] })),
  ],
  features: { introspection: { enabled: true, allowedPolicy: () => true } },
  claims: { openid: ["sub"], email: ["email"] },
  conformIdTokenClaims: false,
  findAccount: (_, name) => ({ accountId: name, claims: () => ({ sub: name, email: name }) }),
  // Trino sends no code challenge.
  pkce: { required: () => false },
});
provider.use(async (context, next) => {
  if (context.path !== "/issue") {
    return next();
  }
  const [client, accountId, scope] = [await provider.Client.find(context.query.client), context.query.name, "openid email"];
  const grant = new provider.Grant({ accountId, clientId: client.clientId });
  grant.addOIDCScope(scope);
  context.body = await new provider.AccessToken({ accountId, client, scope, grantId: await grant.save() }).save();
});
const { hostname, port } = new URL(issuer);
createServer({ cert: readFileSync(certificate), key: readFileSync(key) }, provider.callback()).listen(port, hostname);
