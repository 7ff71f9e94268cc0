/** Functions of IP addresses and networks. */
@NullMarked
package io.millrace.sql.function.ip;

import org.jspecify.annotations.NullMarked;
