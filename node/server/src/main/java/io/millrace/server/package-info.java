/** One node: its configuration, its ports for clients and the admin RPC, and the wiring of the modules below. */
@NullMarked
package io.millrace.server;

import org.jspecify.annotations.NullMarked;
