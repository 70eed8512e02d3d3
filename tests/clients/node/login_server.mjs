// A login server: oidc-provider with its own pages, which take any name and password.
// Arguments: issuer, redirect URI, files of certificate and key. The variable CLIENT_SECRET has the secret of the client `trino`.
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import Provider from "oidc-provider";

const [issuer, redirect, certificate, key] = process.argv.slice(2);
const provider = new Provider(issuer, {
  clients: [{ client_id: "trino", client_secret: process.env.CLIENT_SECRET, redirect_uris: [redirect] }],
  claims: { openid: ["sub"], email: ["email"] },
  conformIdTokenClaims: false,
  findAccount: (_, name) => ({ accountId: name, claims: () => ({ sub: name, email: name }) }),
  // Trino sends no code challenge.
  pkce: { required: () => false },
});
const { hostname, port } = new URL(issuer);
createServer({ cert: readFileSync(certificate), key: readFileSync(key) }, provider.callback()).listen(port, hostname);
