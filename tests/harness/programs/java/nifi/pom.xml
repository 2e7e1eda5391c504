<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>samsa</groupId>
  <artifactId>interop-nifi</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-stateless-engine</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-stateless-api</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-nar-utils</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-server-api</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.apache.nifi</groupId><artifactId>nifi-python-framework-api</artifactId><version>2.3.0</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.20</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jcl-over-slf4j</artifactId><version>2.0.20</version></dependency>
  </dependencies>
</project>
