/** The command {@code ./jmh/run pipelines}: the CPU time of pipelines as teams write them, in Millrace and in ClickHouse. */
@NullMarked
package io.millrace.jmh.pipeline;

import org.jspecify.annotations.NullMarked;
