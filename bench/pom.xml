<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.gatun</groupId><artifactId>gatun</artifactId><version>0.1.0-SNAPSHOT</version></parent>
  <artifactId>gatun-bench</artifactId>
  <dependencies>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-engine</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-embedded</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.gatun</groupId><artifactId>gatun-system-tests</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.opentest4j</groupId><artifactId>opentest4j</artifactId><version>${opentest4j.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId></dependency>
    <dependency><groupId>org.jgroups</groupId><artifactId>jgroups</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths>
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions><execution><phase>package</phase><goals><goal>build-classpath</goal></goals>
          <configuration><outputFile>${project.build.directory}/runtime.classpath</outputFile><includeScope>runtime</includeScope></configuration></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
