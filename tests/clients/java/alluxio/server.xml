<?xml version="1.0" encoding="UTF-8"?>
<!-- The modules of `assembly/alluxio-server-2.9.4.jar`. Source: Alluxio, assembly/server/pom.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.alluxio</groupId><artifactId>alluxio-parent</artifactId><version>2.9.4</version><relativePath/></parent>
  <artifactId>starburst-tests-server</artifactId>
  <dependencies>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-core-server-master</artifactId><version>2.9.4</version></dependency>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-core-server-proxy</artifactId><version>2.9.4</version></dependency>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-core-server-worker</artifactId><version>2.9.4</version></dependency>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-job-client</artifactId><version>2.9.4</version></dependency>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-job-server</artifactId><version>2.9.4</version></dependency>
  </dependencies>
</project>
