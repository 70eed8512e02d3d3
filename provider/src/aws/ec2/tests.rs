//! Tests the request and the response parsing of each EC2 call. Responses follow the examples in the EC2 API Reference.

use std::collections::{BTreeMap, BTreeSet};

use aws_sdk_ec2::config::endpoint::{DefaultResolver, Params, ResolveEndpoint as _};
use serde_json::json;
use starburst_core::cluster::PlannedResources;
use starburst_core::ports::{
    AccessGroup, BlockMode, CallErrorKind, Compute, Image, IngressRule, InstanceType, LaunchData, LaunchVolume,
    RouteTable, SecurityGroup, Subnet, Vpc, VpcEndpoint,
};

use crate::aws::Aws;
use crate::aws::dry_run::DryRun;
use crate::aws::wire_tests::Canned;

const HEAD: &str = r#"<?xml version="1.0" encoding="UTF-8"?>"#;

/// Wraps a body as EC2 does, with XML declaration, namespace, request ID and indentation.
fn response(action: &str, body: &str) -> String {
    format!(
        "{HEAD}\n<{action}Response xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\">\n    \
         <requestId>7a62c49f-347e-4fc4-9331-6e8eEXAMPLE</requestId>\n{body}\n</{action}Response>"
    )
}

/// Starts a server with a response for each of these actions. It rejects all other actions.
async fn ec2(responses: &[(&str, &str)]) -> (Canned, Aws) {
    let responses: BTreeMap<String, String> =
        responses.iter().map(|(action, body)| ((*action).to_owned(), response(action, body))).collect();
    let server = Canned::answering(move |request| {
        let action = request.split('&').find_map(|pair| pair.strip_prefix("Action=")).unwrap_or_default();
        responses.get(action).map_or((400, refusal("InvalidAction", action)), |body| (200, body.clone()))
    })
    .await;
    let aws = server.aws().await;
    (server, aws)
}

fn refusal(code: &str, message: &str) -> String {
    format!(
        "{HEAD}\n<Response><Errors><Error><Code>{code}</Code><Message>{message}</Message></Error></Errors>\
         <RequestID>ea966190-f9aa-478e-9ede-example</RequestID></Response>"
    )
}

fn texts(values: &[&str]) -> Vec<String> {
    values.iter().map(|value| (*value).to_owned()).collect()
}

#[tokio::test]
async fn networks() {
    let subnet = "<subnetSet><item><subnetId>subnet-9d4a7b6c</subnetId><state>available</state><vpcId>vpc-1</vpcId>
        <cidrBlock>10.0.1.0/24</cidrBlock><ipv6CidrBlockAssociationSet/>
        <availableIpAddressCount>251</availableIpAddressCount><availabilityZone>us-east-1a</availabilityZone>
        <defaultForAz>false</defaultForAz><mapPublicIpOnLaunch>true</mapPublicIpOnLaunch><tagSet/></item></subnetSet>";
    let vpc = "<vpcSet><item><vpcId>vpc-1</vpcId><cidrBlock>10.0.0.0/16</cidrBlock><cidrBlockAssociationSet>
        <item><cidrBlock>10.0.0.0/16</cidrBlock><cidrBlockState><state>associated</state></cidrBlockState></item>
        <item><cidrBlock>10.1.0.0/16</cidrBlock><cidrBlockState><state>associated</state></cidrBlockState></item>
        <item><cidrBlock>10.2.0.0/16</cidrBlock><cidrBlockState><state>disassociated</state></cidrBlockState></item>
        </cidrBlockAssociationSet></item></vpcSet>";
    let names = "<vpcId>vpc-1</vpcId><enableDnsHostnames><value>true</value></enableDnsHostnames>";
    let responses = [("DescribeSubnets", subnet), ("DescribeVpcs", vpc), ("DescribeVpcAttribute", names)];
    let (server, aws) = ec2(&responses).await;

    let found = aws.compute.subnet("subnet-9d4a7b6c").await.expect("an answer");
    let expected = Subnet {
        owner: String::new(),
        block_mode: BlockMode::Off,
        id: "subnet-9d4a7b6c".into(),
        vpc_id: "vpc-1".into(),
        cidr: "10.0.1.0/24".into(),
        zone: "us-east-1a".into(),
        assigns_public_ip: true,
        free_addresses: 251,
    };
    assert_eq!(found, Some(expected));
    let found = aws.compute.vpc("vpc-1").await.expect("an answer");
    let more_cidrs = texts(&["10.1.0.0/16"]);
    let expected = Vpc { id: "vpc-1".into(), cidr: "10.0.0.0/16".into(), more_cidrs, dns_hostnames: true };
    assert_eq!(found, Some(expected));
    let sent = [
        "Action=DescribeSubnets&Version=2016-11-15&SubnetId.1=subnet-9d4a7b6c",
        "Action=DescribeVpcs&Version=2016-11-15&VpcId.1=vpc-1",
        "Action=DescribeVpcAttribute&Version=2016-11-15&Attribute=enableDnsHostnames&VpcId=vpc-1",
    ];
    assert_eq!(server.sent(), sent);
}

#[tokio::test]
async fn groups_of_a_network_and_of_a_stack() {
    let groups = "<securityGroupInfo><item><ownerId>123456789012</ownerId><groupId>sg-1</groupId>
        <groupName>a &amp; b</groupName><groupDescription>x</groupDescription><vpcId>vpc-1</vpcId><ipPermissions>
        <item><ipProtocol>tcp</ipProtocol><fromPort>8443</fromPort><toPort>8443</toPort>
          <groups><item><userId>1</userId><groupId>sg-2</groupId></item></groups>
          <ipRanges><item><cidrIp>10.0.0.0/16</cidrIp><description>a</description></item></ipRanges>
          <ipv6Ranges><item><cidrIpv6>::/0</cidrIpv6></item></ipv6Ranges>
          <prefixListIds><item><prefixListId>pl-1</prefixListId></item></prefixListIds></item>
        <item><ipProtocol>-1</ipProtocol><groups/><ipRanges><item><cidrIp>10.9.0.0/16</cidrIp></item></ipRanges>
          <ipv6Ranges/><prefixListIds/></item></ipPermissions><ipPermissionsEgress/>
        <tagSet><item><key>aws:cloudformation:logical-id</key><value>Access</value></item></tagSet></item>
        </securityGroupInfo>";
    let (server, aws) = ec2(&[("DescribeSecurityGroups", groups)]).await;

    let rule = |source: &str| IngressRule {
        protocol: "tcp".into(),
        from_port: Some(8443),
        to_port: Some(8443),
        source: source.into(),
    };
    let all = IngressRule { protocol: "-1".into(), from_port: None, to_port: None, source: "10.9.0.0/16".into() };
    let ingress = vec![rule("10.0.0.0/16"), rule("::/0"), rule("sg-2"), rule("pl-1"), all];
    let found = aws.compute.security_groups(&texts(&["sg-1", "sg-7"])).await.expect("an answer");
    assert_eq!(found, [SecurityGroup { id: "sg-1".into(), vpc_id: "vpc-1".into(), ingress: ingress.clone() }]);
    let found = aws.compute.access_groups("arn:aws:cloudformation:us-east-1:1:stack/a/b").await.expect("an answer");
    assert_eq!(found, [AccessGroup { id: "sg-1".into(), logical_id: "Access".into(), ingress }]);
    let sent = [
        "Action=DescribeSecurityGroups&Version=2016-11-15&Filter.1.Name=group-id&Filter.1.Value.1=sg-1\
         &Filter.1.Value.2=sg-7",
        "Action=DescribeSecurityGroups&Version=2016-11-15&Filter.1.Name=tag%3Aaws%3Acloudformation%3Astack-id\
         &Filter.1.Value.1=arn%3Aaws%3Acloudformation%3Aus-east-1%3A1%3Astack%2Fa%2Fb",
    ];
    assert_eq!(server.sent(), sent);
}

#[tokio::test]
async fn reads_route_tables_endpoints_and_prefix_lists() {
    let tables = "<routeTableSet>
        <item><routeTableId>rtb-1</routeTableId><vpcId>vpc-1</vpcId><routeSet>
          <item><destinationCidrBlock>10.0.0.0/16</destinationCidrBlock><gatewayId>local</gatewayId>
            <state>active</state></item>
          <item><destinationCidrBlock>0.0.0.0/0</destinationCidrBlock><natGatewayId>nat-0a1</natGatewayId>
            <state>active</state></item></routeSet>
          <associationSet><item><routeTableAssociationId>rtbassoc-1</routeTableAssociationId><main>true</main></item>
          </associationSet><propagatingVgwSet/></item>
        <item><routeTableId>rtb-2</routeTableId><vpcId>vpc-1</vpcId><routeSet>
          <item><destinationCidrBlock>0.0.0.0/0</destinationCidrBlock><gatewayId>igw-1</gatewayId>
            <state>blackhole</state></item></routeSet><associationSet><item><subnetId>subnet-1</subnetId>
            <main>false</main></item></associationSet></item></routeTableSet>";
    let endpoints = "<vpcEndpointSet>
        <item><vpcEndpointId>vpce-1</vpcEndpointId><vpcEndpointType>Gateway</vpcEndpointType><vpcId>vpc-1</vpcId>
          <serviceName>com.amazonaws.us-east-1.s3</serviceName><state>available</state><routeTableIdSet>
          <item>rtb-1</item></routeTableIdSet><subnetIdSet/><privateDnsEnabled>false</privateDnsEnabled></item>
        <item><vpcEndpointId>vpce-2</vpcEndpointId><vpcEndpointType>Interface</vpcEndpointType>
          <serviceName>com.amazonaws.us-east-1.logs</serviceName><state>available</state><routeTableIdSet/>
          <privateDnsEnabled>true</privateDnsEnabled><tagSet><item><key>a</key><value/></item></tagSet></item>
        <item><vpcEndpointId>vpce-3</vpcEndpointId><state>deleted</state></item></vpcEndpointSet>";
    let lists = "<entrySet><item><cidr>10.1.0.0/16</cidr><description/></item></entrySet>";
    let responses =
        [("DescribeRouteTables", tables), ("DescribeVpcEndpoints", endpoints), ("GetManagedPrefixListEntries", lists)];
    let (server, aws) = ec2(&responses).await;

    let found = aws.compute.route_tables("vpc-1").await.expect("an answer");
    let nat = RouteTable {
        id: "rtb-1".into(),
        main: true,
        subnet_ids: Vec::new(),
        default_route: Some("nat".into()),
        has_gateway_endpoint: false,
    };
    let gone = RouteTable {
        id: "rtb-2".into(),
        main: false,
        subnet_ids: texts(&["subnet-1"]),
        default_route: None,
        has_gateway_endpoint: false,
    };
    assert_eq!(found, [nat, gone]);
    let found = aws.compute.vpc_endpoints("vpc-1").await.expect("an answer");
    let gateway = VpcEndpoint {
        state: "available".into(),
        id: "vpce-1".into(),
        service: "com.amazonaws.us-east-1.s3".into(),
        private_dns: false,
        route_tables: Some(texts(&["rtb-1"])),
        tags: BTreeMap::new(),
    };
    let interface = VpcEndpoint {
        state: "available".into(),
        id: "vpce-2".into(),
        service: "com.amazonaws.us-east-1.logs".into(),
        private_dns: true,
        route_tables: None,
        tags: BTreeMap::from([("a".to_owned(), String::new())]),
    };
    assert_eq!(found, [gateway, interface]);
    assert_eq!(aws.compute.prefix_list("pl-1").await, Ok(texts(&["10.1.0.0/16"])));
    let sent = [
        "Action=DescribeRouteTables&Version=2016-11-15&Filter.1.Name=vpc-id&Filter.1.Value.1=vpc-1",
        "Action=DescribeVpcEndpoints&Version=2016-11-15&Filter.1.Name=vpc-id&Filter.1.Value.1=vpc-1",
        "Action=GetManagedPrefixListEntries&Version=2016-11-15&PrefixListId=pl-1",
    ];
    assert_eq!(server.sent(), sent);
}

#[tokio::test]
async fn an_image_that_cannot_be_launched_is_absent() {
    for (state, is_present) in [("deregistered", false), ("failed", false), ("pending", true)] {
        let image =
            format!("<imagesSet><item><imageId>ami-1</imageId><imageState>{state}</imageState></item></imagesSet>");
        let (_server, aws) = ec2(&[("DescribeImages", &image)]).await;
        assert_eq!(aws.compute.image("ami-1").await.map(|found| found.is_some()), Ok(is_present), "{state}");
    }
}

#[tokio::test]
async fn instance_types_and_images() {
    let types = "<instanceTypeSet><item><instanceType>r5d.4xlarge</instanceType><processorInfo>
        <supportedArchitectures><item>i386</item><item>x86_64</item></supportedArchitectures>
        <sustainedClockSpeedInGhz>3.1</sustainedClockSpeedInGhz></processorInfo><vCpuInfo>
        <defaultVCpus>16</defaultVCpus></vCpuInfo><memoryInfo><sizeInMiB>131072</sizeInMiB></memoryInfo>
        <instanceStorageInfo><totalSizeInGB>600</totalSizeInGB></instanceStorageInfo></item></instanceTypeSet>";
    let offered = "<instanceTypeOfferingSet><item><instanceType>r5.large</instanceType><location>us-east-1a</location>
        </item><item><instanceType>r4.large</instanceType></item></instanceTypeOfferingSet>";
    let images = "<imagesSet><item><imageId>ami-1</imageId><imageState>available</imageState>
        <architecture>x86_64</architecture><creationDate>2026-01-02T00:00:00.000Z</creationDate><name>old</name>
        <rootDeviceName>/dev/xvda</rootDeviceName></item><item><imageId>ami-2</imageId>
        <creationDate>2026-03-01T00:00:00.000Z</creationDate></item></imagesSet>";
    let keys = "<keySet><item><keyName>ops</keyName></item></keySet>";
    let responses = [
        ("DescribeInstanceTypes", types),
        ("DescribeInstanceTypeOfferings", offered),
        ("DescribeImages", images),
        ("DescribeKeyPairs", keys),
    ];
    let (server, aws) = ec2(&responses).await;

    let known = aws.compute.instance_types(&texts(&["r5d.4xlarge"])).await.expect("an answer");
    let expected = InstanceType {
        name: "r5d.4xlarge".into(),
        vcpus: 16,
        memory_mib: 131_072,
        architecture: "x86_64".into(),
        instance_store_gb: 600,
    };
    assert_eq!(known, [expected]);
    assert_eq!(aws.compute.offered_types("us-east-1a", Some("r*")).await, Ok(texts(&["r4.large", "r5.large"])));
    let old = Image {
        id: "ami-1".into(),
        name: "old".into(),
        architecture: "x86_64".into(),
        created: "2026-01-02T00:00:00.000Z".into(),
        root_device: "/dev/xvda".into(),
    };
    assert_eq!(aws.compute.image("ami-1").await, Ok(Some(old)));
    let newest = aws.compute.newest_image("x86_64").await.expect("an answer");
    assert_eq!(newest.map(|image| image.id).as_deref(), Some("ami-2"));
    assert_eq!(aws.compute.key_pair_exists("ops").await, Ok(true));
    let sent = [
        "Action=DescribeInstanceTypes&Version=2016-11-15&Filter.1.Name=instance-type&Filter.1.Value.1=r5d.4xlarge",
        "Action=DescribeInstanceTypeOfferings&Version=2016-11-15&LocationType=availability-zone\
         &Filter.1.Name=location&Filter.1.Value.1=us-east-1a&Filter.2.Name=instance-type&Filter.2.Value.1=r%2A",
        "Action=DescribeImages&Version=2016-11-15&ImageId.1=ami-1&IncludeDeprecated=true",
        "Action=DescribeImages&Version=2016-11-15&Owner.1=amazon&Filter.1.Name=name\
         &Filter.1.Value.1=al2023-ami-2023.%2A-kernel-%2A&Filter.2.Name=architecture&Filter.2.Value.1=x86_64\
         &Filter.3.Name=state&Filter.3.Value.1=available",
        "Action=DescribeKeyPairs&Version=2016-11-15&KeyName.1=ops",
    ];
    assert_eq!(server.sent(), sent);
}

#[tokio::test]
async fn launch_templates_and_tags() {
    let versions = "<launchTemplateVersionSet><item><launchTemplateId>lt-1</launchTemplateId>
        <versionNumber>7</versionNumber><launchTemplateData><imageId>ami-1</imageId><instanceType>r4.large</instanceType>
        <keyName>ops</keyName><iamInstanceProfile><arn>arn:aws:iam::1:instance-profile/a</arn></iamInstanceProfile>
        <securityGroupIdSet><item>sg-1</item></securityGroupIdSet><blockDeviceMappingSet><item>
        <deviceName>/dev/xvda</deviceName><ebs><encrypted>true</encrypted><iops>3000</iops><volumeSize>100</volumeSize>
        <volumeType>gp3</volumeType></ebs></item><item><deviceName>/dev/xvdb</deviceName><noDevice/></item>
        </blockDeviceMappingSet><userData>IyEvYmlu</userData></launchTemplateData></item></launchTemplateVersionSet>";
    let responses = [("DescribeLaunchTemplateVersions", versions), ("CreateTags", "<return>true</return>")];
    let (server, aws) = ec2(&responses).await;

    let found = aws.compute.launch_data("lt-1", "7").await.expect("an answer");
    let volume =
        LaunchVolume { size: "100".into(), kind: "gp3".into(), iops: "3000".into(), kms_key_id: String::new() };
    let expected = LaunchData {
        image_id: "ami-1".into(),
        instance_type: "r4.large".into(),
        key_name: "ops".into(),
        instance_profile: "arn:aws:iam::1:instance-profile/a".into(),
        security_group_ids: texts(&["sg-1"]),
        volumes: vec![volume],
        user_data: "#!/bin".into(),
    };
    assert_eq!(found, Some(expected));
    assert_eq!(aws.compute.newest_launch_version("lt-1").await, Ok(Some(7)));
    let tags = BTreeMap::from([("team".to_owned(), "a b&c".to_owned())]);
    assert_eq!(aws.compute.tag(&texts(&["i-1", "vol-1"]), &tags).await, Ok(()));
    let sent = [
        "Action=DescribeLaunchTemplateVersions&Version=2016-11-15&LaunchTemplateId=lt-1&LaunchTemplateVersion.1=7",
        "Action=DescribeLaunchTemplateVersions&Version=2016-11-15&LaunchTemplateId=lt-1\
         &LaunchTemplateVersion.1=%24Latest",
        "Action=CreateTags&Version=2016-11-15&ResourceId.1=i-1&ResourceId.2=vol-1&Tag.1.Key=team\
         &Tag.1.Value=a%20b%26c",
    ];
    assert_eq!(server.sent(), sent);
}

#[tokio::test]
async fn a_list_is_read_to_its_last_page() {
    let page = |id: &str, next: &str| {
        let group = format!("<item><groupId>{id}</groupId><vpcId>vpc-1</vpcId></item>");
        response("DescribeSecurityGroups", &format!("<securityGroupInfo>{group}</securityGroupInfo>{next}"))
    };
    let (first, last) = (page("sg-1", "<nextToken>a+b=</nextToken>"), page("sg-2", "<nextToken/>"));
    let server = Canned::answering(move |request| {
        (200, if request.contains("NextToken=a%2Bb%3D") { last.clone() } else { first.clone() })
    })
    .await;
    let found = server.aws().await.compute.security_groups(&texts(&["sg-1", "sg-2"])).await.expect("an answer");
    assert_eq!(found.into_iter().map(|group| group.id).collect::<Vec<_>>(), ["sg-1", "sg-2"]);
    assert_eq!(server.sent().len(), 2);
}

#[tokio::test]
async fn classifies_errors_and_malformed_responses() {
    let aws = Canned::new(400, &refusal("InvalidVpcID.Malformed", "Invalid id: \"vpc\"")).await.aws().await;
    assert_eq!(aws.compute.vpc("vpc").await, Ok(None));
    let aws = Canned::new(403, &refusal("UnauthorizedOperation", "You are &lt;not&gt; authorized")).await.aws().await;
    let error = aws.compute.route_tables("vpc-1").await.expect_err("denied");
    assert_eq!((error.kind, error.message.as_str()), (CallErrorKind::Denied, "You are <not> authorized"));
    assert_eq!(error.action, "ec2:DescribeRouteTables");
    let server = Canned::new(503, &refusal("RequestLimitExceeded", "Request limit exceeded.")).await;
    let error = server.aws().await.compute.key_pair_exists("a").await.expect_err("throttled");
    assert_eq!((error.kind, server.sent().len()), (CallErrorKind::Throttled, 5));
    let aws = Canned::new(200, "<html><p>log in first").await.aws().await;
    assert!(aws.compute.route_tables("vpc-1").await.is_err(), "a page of a proxy is no list");
}

#[tokio::test]
async fn permission_checks_use_dry_run() {
    let server = Canned::new(412, &refusal("DryRunOperation", "Request would have succeeded")).await;
    let aws = server.aws().await;
    let tags = BTreeMap::from([("a".to_owned(), "b".to_owned())]);
    let stack =
        PlannedResources { resources: Vec::new(), overrides: Vec::new(), tags, subnet: Some("subnet-1".into()) };
    let launch = json!({ "LaunchTemplateData": {
        "ImageId": "ami-1", "InstanceType": "m5.large", "MetadataOptions": { "HttpTokens": "required" },
        "SecurityGroupIds": ["sg-1", "${SecurityGroup}"], "BlockDeviceMappings": [{ "Ebs": { "Encrypted": true } }],
    } });
    let all = [
        (DryRun::CreateSecurityGroup, json!({ "VpcId": "vpc-1" })),
        (DryRun::CreateNetworkInterface, json!({ "SubnetId": "subnet-1", "GroupSet": ["sg-1"] })),
        (
            DryRun::CreateVolume,
            json!({ "AvailabilityZone": "us-east-1a", "Size": 1, "VolumeType": "gp3", "Encrypted": true }),
        ),
        (DryRun::CreateLaunchTemplate, launch.clone()),
        (DryRun::RunInstances, launch),
    ];
    for (what, properties) in all {
        assert_eq!(aws.compute.check_permission(what, &properties, &stack).await, Ok(()), "{what:?}");
    }
    let sent = [
        "Action=CreateSecurityGroup&Version=2016-11-15&DryRun=true&GroupName=starburst-doctor\
         &GroupDescription=starburst-doctor&VpcId=vpc-1&TagSpecification.1.ResourceType=security-group\
         &TagSpecification.1.Tag.1.Key=a&TagSpecification.1.Tag.1.Value=b",
        "Action=CreateNetworkInterface&Version=2016-11-15&DryRun=true&SubnetId=subnet-1&SecurityGroupId.1=sg-1\
         &TagSpecification.1.ResourceType=network-interface\
         &TagSpecification.1.Tag.1.Key=a&TagSpecification.1.Tag.1.Value=b",
        "Action=CreateVolume&Version=2016-11-15&DryRun=true&AvailabilityZone=us-east-1a&Size=1&VolumeType=gp3\
         &Encrypted=true&TagSpecification.1.ResourceType=volume\
         &TagSpecification.1.Tag.1.Key=a&TagSpecification.1.Tag.1.Value=b",
        "Action=CreateLaunchTemplate&Version=2016-11-15&DryRun=true&LaunchTemplateName=starburst-doctor\
         &LaunchTemplateData.InstanceType=m5.large",
        "Action=RunInstances&Version=2016-11-15&DryRun=true&ImageId=ami-1&InstanceType=m5.large&MinCount=1&MaxCount=1\
         &SubnetId=subnet-1&SecurityGroupId.1=sg-1&MetadataOptions.HttpTokens=required\
         &BlockDeviceMapping.1.Ebs.Encrypted=true",
    ];
    // The SDK chooses the order, and adds a random token.
    let pairs = |body: &str| -> BTreeSet<String> {
        body.split('&').filter(|pair| !pair.starts_with("ClientToken=")).map(str::to_owned).collect()
    };
    assert_eq!(server.sent().iter().map(|body| pairs(body)).collect::<Vec<_>>(), sent.map(pairs));
}

#[tokio::test]
async fn calls_are_signed_and_carry_the_user_agent() {
    let server = Canned::new(200, &response("DescribeKeyPairs", "<keySet/>")).await;
    assert_eq!(server.aws().await.compute.key_pair_exists("ops").await, Ok(false));
    let head = server.heads().pop().expect("a request").to_lowercase();
    assert!(head.starts_with("post / http/1.1\r\n"), "{head}");
    for part in [
        "\r\nauthorization: aws4-hmac-sha256 credential=akid/",
        "/us-east-1/ec2/aws4_request, signedheaders=",
        "\r\ncontent-type: application/x-www-form-urlencoded\r\n",
        "\r\namz-sdk-request: attempt=1; max=5\r\n",
        "app/starburst-provider-",
    ] {
        assert!(head.contains(part), "{part} is not in {head}");
    }
}

#[tokio::test]
async fn reports_launch_versions_that_were_not_deleted() {
    let failed = "<unsuccessfullyDeletedLaunchTemplateVersionSet>
        <item><versionNumber>3</versionNumber><responseError><code>unexpectedError</code><message>why</message></responseError></item>
        <item><versionNumber>4</versionNumber><responseError><code>launchTemplateVersionDoesNotExist</code></responseError></item>
        </unsuccessfullyDeletedLaunchTemplateVersionSet>";
    let (server, aws) = ec2(&[("DeleteLaunchTemplateVersions", failed)]).await;
    let versions: Vec<String> = (1..=201).map(|number| number.to_string()).collect();
    let stayed = aws.compute.delete_launch_versions("lt-1", &versions).await;
    assert_eq!(stayed, Ok(BTreeMap::from([("3".to_owned(), "why".to_owned())])));
    let sent: Vec<usize> = server.sent().iter().map(|body| body.matches("&LaunchTemplateVersion.").count()).collect();
    assert_eq!(sent, [200, 1]);
}

#[tokio::test]
async fn each_partition_has_its_host() {
    let rows = [
        ("us-east-1", false, false, "https://ec2.us-east-1.amazonaws.com"),
        ("eu-west-1", true, false, "https://ec2-fips.eu-west-1.amazonaws.com"),
        ("eu-west-1", false, true, "https://ec2.eu-west-1.api.aws"),
        ("us-gov-west-1", true, false, "https://ec2.us-gov-west-1.amazonaws.com"),
        ("cn-north-1", false, false, "https://ec2.cn-north-1.amazonaws.com.cn"),
        ("cn-north-1", false, true, "https://ec2.cn-north-1.api.amazonwebservices.com.cn"),
        ("eusc-de-east-1", false, false, "https://ec2.eusc-de-east-1.amazonaws.eu"),
        ("us-iso-east-1", false, false, "https://ec2.us-iso-east-1.c2s.ic.gov"),
    ];
    for (region, fips, dual_stack, host) in rows {
        let place =
            Params::builder().region(region).use_fips(fips).use_dual_stack(dual_stack).build().expect("a place");
        assert_eq!(DefaultResolver::new().resolve_endpoint(&place).await.expect("an endpoint").url(), host);
    }
}
