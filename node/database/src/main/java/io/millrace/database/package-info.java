/** The tables and statements of a node. Listens on no port and reads no configuration file. */
@NullMarked
package io.millrace.database;

import org.jspecify.annotations.NullMarked;
