/** How a tool runs as a command: its help text, exit status 2 for a wrong command line and 1 for a failure. */
@NullMarked
package io.millrace.deploy.cli;

import org.jspecify.annotations.NullMarked;
