<?xml version="1.0" encoding="UTF-8"?>
<!-- The modules of `assembly/alluxio-client-2.9.4.jar`. Source: Alluxio, assembly/client/pom.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.alluxio</groupId><artifactId>alluxio-parent</artifactId><version>2.9.4</version><relativePath/></parent>
  <artifactId>starburst-tests-client</artifactId>
  <dependencies>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-core-client-fs</artifactId><version>2.9.4</version></dependency>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-core-common</artifactId><version>2.9.4</version></dependency>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-shell</artifactId><version>2.9.4</version></dependency>
    <dependency><groupId>org.alluxio</groupId><artifactId>alluxio-stress-shell</artifactId><version>2.9.4</version></dependency>
  </dependencies>
</project>
