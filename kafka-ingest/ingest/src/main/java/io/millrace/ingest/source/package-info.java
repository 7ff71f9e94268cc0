/** Where records come from: what a consumer needs of Kafka, and the Kafka client behind it. */
@NullMarked
package io.millrace.ingest.source;

import org.jspecify.annotations.NullMarked;
