<!-- Spring Boot with Spring for Apache Kafka. tests/runner/tools.py copies the jars; nothing is built. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>registrar.tests</groupId>
  <artifactId>spring</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-kafka</artifactId>
      <version>4.1.3</version>
    </dependency>
  </dependencies>
</project>
