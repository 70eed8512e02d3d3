Metadata:
  Starburst: {"TemplateVersion":4}
Parameters: {Count: {Type: Number, Default: 010}}
Resources:
  Topic: &a
    Type: AWS::SNS::Topic
    Properties:
      Name: !Sub |
        ${Count}
      Tags: [!GetAtt A.B, !If [C, yes, 1.5], 'x']
