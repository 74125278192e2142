<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.gatun</groupId><artifactId>gatun</artifactId><version>1.0.0</version></parent>
  <artifactId>gatun-tools</artifactId>
  <!-- bin/release builds this module for its image only. -->
  <properties><maven.javadoc.skip>true</maven.javadoc.skip></properties>
  <dependencies>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-engine</artifactId><version>${project.version}</version></dependency>
    <!-- For applications that use the jars of the image. -->
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-replica</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <!-- For the daemon, which is in the image. -->
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration><outputProperty>image.classpath</outputProperty><includeScope>runtime</includeScope></configuration></execution>
          <!-- For src/build/java. Not a dependency, because javac would load its annotation processors. -->
          <execution><id>man-page-generator</id><phase>package</phase><goals><goal>copy</goal></goals>
            <configuration><artifactItems><artifactItem>
              <groupId>info.picocli</groupId><artifactId>picocli-codegen</artifactId><version>${picocli.version}</version>
            </artifactItem></artifactItems></configuration></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions><execution><id>image</id><phase>package</phase><goals><goal>exec</goal></goals>
          <configuration>
            <executable>bash</executable>
            <arguments>
              <argument>${project.basedir}/src/build/image.sh</argument>
              <argument>${java.home}</argument>
              <argument>${project.basedir}/../target/image</argument>
              <argument>${project.basedir}/src/main/image</argument>
              <argument>${project.build.directory}/${project.build.finalName}.jar:${image.classpath}</argument>
              <argument>${project.build.directory}/dependency/picocli-codegen-${picocli.version}.jar</argument>
            </arguments>
          </configuration></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
