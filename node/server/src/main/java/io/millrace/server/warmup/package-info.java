/**
 * The warm-up for queries. The JVM compiles only code that has run, so the first queries of a node would take several times as long as later
 * ones. A node therefore runs some over generated rows. {@code millrace train} records the profiles of the same queries.
 */
@NullMarked
package io.millrace.server.warmup;

import org.jspecify.annotations.NullMarked;
