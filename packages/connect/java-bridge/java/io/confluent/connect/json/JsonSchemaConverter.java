package io.confluent.connect.json;

/** Samsa's converter under the class name that configurations use. */
public final class JsonSchemaConverter extends samsa.HostConverter {}
