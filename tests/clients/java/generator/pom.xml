<!-- Avro's generator of Java classes, for tests/clients/advice. tests/runner/tools.py copies the jars; nothing is built. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>registrar.tests</groupId>
  <artifactId>generator</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.avro</groupId>
      <artifactId>avro-compiler</artifactId>
      <version>1.11.4</version>
    </dependency>
  </dependencies>
</project>
