<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>samsa</groupId>
  <artifactId>interop-pinot</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.pinot</groupId><artifactId>pinot-tools</artifactId><version>0.11.0</version>
      <exclusions>
        <!-- Confluent's client is not in Maven Central, but the shaded plugin below contains it. -->
        <exclusion><groupId>io.confluent</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.apache.pinot</groupId><artifactId>pinot-protobuf</artifactId></exclusion>
        <exclusion><groupId>org.apache.pinot</groupId><artifactId>pinot-confluent-avro</artifactId></exclusion>
        <!-- They have older versions of the classes in jakarta.ws.rs-api. -->
        <exclusion><groupId>com.sun.jersey</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>javax.ws.rs</groupId><artifactId>*</artifactId></exclusion>
        <!-- Large, and for other sources. -->
        <exclusion><groupId>org.apache.pinot</groupId><artifactId>pinot-kinesis</artifactId></exclusion>
        <exclusion><groupId>org.apache.pinot</groupId><artifactId>pinot-pulsar</artifactId></exclusion>
        <exclusion><groupId>org.apache.pinot</groupId><artifactId>pinot-parquet</artifactId></exclusion>
        <exclusion><groupId>org.apache.pinot</groupId><artifactId>pinot-orc</artifactId></exclusion>
        <exclusion><groupId>org.apache.pinot</groupId><artifactId>pinot-s3</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pinot</groupId><artifactId>pinot-confluent-avro</artifactId><version>0.11.0</version><classifier>shaded</classifier>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The shaded plugin's own classes need the Guava of Pinot's distribution. These do not. -->
    <dependency>
      <groupId>org.apache.pinot</groupId><artifactId>pinot-confluent-avro</artifactId><version>0.11.0</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>
</project>
