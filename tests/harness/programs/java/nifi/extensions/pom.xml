<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>samsa</groupId>
  <artifactId>interop-nifi-extensions</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-record-serialization-services</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-ssl-context-service-api</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-kerberos-user-service-api</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-security-kerberos-api</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>3.9.0</version></dependency>
  </dependencies>
</project>
