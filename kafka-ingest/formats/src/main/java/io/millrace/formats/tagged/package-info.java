/**
 * The values of MsgPack and BSON. Both tag each value with its type, and both carry ClickHouse's other types as they are stored:
 * a date as days, a decimal without its point, a wide integer as little-endian bytes.
 */
@NullMarked
package io.millrace.formats.tagged;

import org.jspecify.annotations.NullMarked;
