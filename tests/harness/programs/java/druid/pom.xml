<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>samsa</groupId>
  <artifactId>interop-druid</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.druid</groupId><artifactId>druid-services</artifactId><version>33.0.0</version>
      <!-- Only for metrics of the machine, and not in Maven Central. -->
      <exclusions><exclusion><groupId>org.hyperic</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.apache.druid.extensions</groupId><artifactId>druid-kafka-indexing-service</artifactId><version>33.0.0</version></dependency>
  </dependencies>
</project>
