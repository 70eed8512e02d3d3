<?xml version="1.0" encoding="UTF-8"?>
<!-- The modules of `lib/alluxio-underfs-s3a-2.9.4.jar`. Source: Alluxio, underfs/s3a/pom.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.alluxio</groupId><artifactId>alluxio-underfs</artifactId><version>2.9.4</version><relativePath/></parent>
  <artifactId>starburst-tests-s3a</artifactId>
  <dependencies>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-underfs-s3a</artifactId><version>2.9.4</version></dependency>
  </dependencies>
</project>
