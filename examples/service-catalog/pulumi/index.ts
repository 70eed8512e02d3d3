// Users launch clusters from the catalog, without this program and without AWS permissions of their own.
import * as aws from "@pulumi/aws";
import * as pulumi from "@pulumi/pulumi";
import * as starburst from "@presto-alluxio/starburst";

const config = new pulumi.Config();
const joint = starburst.getJointTemplateOutput({});
const version = pulumi.interpolate`v${joint.version}`;

const template = new aws.s3.BucketObjectv2("template", {
    bucket: config.require("bucket"),
    key: pulumi.interpolate`joint-template/${version}.yaml`,
    content: joint.body,
    contentType: "application/yaml",
});

const product = new aws.servicecatalog.Product("cluster", {
    name: "Presto and Alluxio cluster",
    owner: "analytics",
    type: "CLOUD_FORMATION_TEMPLATE",
    provisioningArtifactParameters: {
        name: version,
        type: "CLOUD_FORMATION_TEMPLATE",
        templateUrl: pulumi.interpolate`https://${template.bucket}.s3.amazonaws.com/${template.key}`,
    },
    // Add a newer template as another version of this product (see the README).
}, { ignoreChanges: ["provisioningArtifactParameters"] });

// The launch role may change only resources with this tag.
const tag = new aws.servicecatalog.TagOption("cluster", { key: "starburst:cluster", value: "service-catalog" });
new aws.servicecatalog.TagOptionResourceAssociation("cluster", { resourceId: product.id, tagOptionId: tag.id });

const portfolio = new aws.servicecatalog.Portfolio("analytics", {
    name: "Analytics",
    description: "Clusters for analysts.",
    providerName: "analytics",
});
const offered = new aws.servicecatalog.ProductPortfolioAssociation("cluster", {
    portfolioId: portfolio.id,
    productId: product.id,
});
new aws.servicecatalog.PrincipalPortfolioAssociation("users", {
    portfolioId: portfolio.id,
    principalArn: config.require("usersArn"),
});
new aws.servicecatalog.Constraint("launch", {
    type: "LAUNCH",
    portfolioId: portfolio.id,
    productId: product.id,
    parameters: JSON.stringify({ RoleArn: config.require("launchRoleArn") }),
}, { dependsOn: offered });

// Users can attach policies to the nodes and run scripts there, so the boundary limits what they can do.
const pinned = { PermissionsBoundary: config.require("boundaryArn"), IamInstanceProfile: "" };
const assertions = Object.entries(pinned).map(([name, value]) => ({
    Assert: { "Fn::Equals": [{ Ref: name }, value] },
    AssertDescription: `${name} must be ${value || "empty"}.`,
}));
new aws.servicecatalog.Constraint("boundary", {
    type: "TEMPLATE",
    portfolioId: portfolio.id,
    productId: product.id,
    parameters: JSON.stringify({ Rules: { NodePermissions: { Assertions: assertions } } }),
}, { dependsOn: offered });

export const productId = product.id;
