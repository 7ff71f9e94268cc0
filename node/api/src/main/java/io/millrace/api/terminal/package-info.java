/** What all commands share: reading a command line and printing a table. */
@NullMarked
package io.millrace.api.terminal;

import org.jspecify.annotations.NullMarked;
