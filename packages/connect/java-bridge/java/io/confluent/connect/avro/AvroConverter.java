package io.confluent.connect.avro;

/** Samsa's converter under the class name that configurations use. */
public final class AvroConverter extends samsa.HostConverter {}
