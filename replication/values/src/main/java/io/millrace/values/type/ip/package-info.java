/** IPv4 and IPv6. */
@NullMarked
package io.millrace.values.type.ip;

import org.jspecify.annotations.NullMarked;
