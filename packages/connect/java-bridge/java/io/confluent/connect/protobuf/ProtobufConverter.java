package io.confluent.connect.protobuf;

/** Samsa's converter under the class name that configurations use. */
public final class ProtobufConverter extends samsa.HostConverter {}
