/** Mirrors of real databases, through Kafka Connect and Debezium. {@code cluster-tests/run install-debezium} installs those. */
@NullMarked
package io.millrace.clustertests.mirror;

import org.jspecify.annotations.NullMarked;
