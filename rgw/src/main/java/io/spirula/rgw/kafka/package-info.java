/**
 * Sends events to Apache Kafka with its library kafka-clients, which no other package may import. The library is
 * optional: {@code KafkaSender} loads without it. Only the daemon may import this package.
 */
@org.jspecify.annotations.NullMarked
package io.spirula.rgw.kafka;
