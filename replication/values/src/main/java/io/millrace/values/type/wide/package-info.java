/** Int128, UInt128, Int256 and UInt256. */
@NullMarked
package io.millrace.values.type.wide;

import org.jspecify.annotations.NullMarked;
