// Asks an independent IAM evaluator about requests, and prints a line for each one that it does not allow.
// Argument: a JSON file with a list of { role, statements, boundary, action, resource, tags, keys }.
import { readFileSync } from "node:fs";
import { runSimulation } from "@cloud-copilot/iam-simulate";

const accountId = "123456789012";
const policies = (Statement) => (Statement ? [{ name: "policy", policy: { Version: "2012-10-17", Statement } }] : undefined);

for (const { role, statements, boundary, action, resource, tags, keys } of JSON.parse(readFileSync(process.argv[2]))) {
  const contextVariables = Object.fromEntries([
    ...Object.entries(tags).map(([key, value]) => [`aws:ResourceTag/${key}`, value]),
    ...Object.entries(keys).map(([key, values]) => [key, key === "aws:TagKeys" ? values : values[0]]),
  ]);
  const principal = `arn:aws:iam::${accountId}:role/${role ?? "caller"}`;
  const answer = await runSimulation(
    {
      request: { principal, action, resource: { resource, accountId }, contextVariables },
      identityPolicies: policies(statements),
      permissionBoundaryPolicies: policies(boundary),
      serviceControlPolicies: [],
      resourceControlPolicies: [],
    },
    {},
  );
  if (answer.overallResult !== "Allowed") {
    console.log(`${role ?? "the caller"}: ${action} on ${resource}: ${answer.overallResult ?? JSON.stringify(answer.errors)}`);
  }
}
