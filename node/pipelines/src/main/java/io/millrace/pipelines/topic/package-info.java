/**
 * The table functions that look into Kafka topics: {@code kafkaTopics}, {@code kafkaMessages}, {@code kafkaSample} and
 * {@code proposePipeline}. Each call stands for a Kafka table that is never created, and so has that table's settings and needs its rights.
 * Start at {@link io.millrace.pipelines.topic.TopicFunctions}.
 */
@NullMarked
package io.millrace.pipelines.topic;

import org.jspecify.annotations.NullMarked;
