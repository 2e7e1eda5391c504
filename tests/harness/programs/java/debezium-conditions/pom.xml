<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>samsa</groupId>
  <artifactId>interop-debezium-conditions</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.graalvm.js</groupId><artifactId>js-language</artifactId><version>25.0.3</version></dependency>
    <dependency><groupId>org.graalvm.js</groupId><artifactId>js-scriptengine</artifactId><version>25.0.3</version></dependency>
  </dependencies>
</project>
