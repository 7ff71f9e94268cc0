/**
 * What many tables, many topic partitions and large messages cost one node. See {@code jmh/README.md}.
 */
@NullMarked
package io.millrace.jmh.many;

import org.jspecify.annotations.NullMarked;
