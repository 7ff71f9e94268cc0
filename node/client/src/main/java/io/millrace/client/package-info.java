/** The programs {@code millrace sql} and {@code millrace admin}. They speak only HTTP and the admin RPC. */
@NullMarked
package io.millrace.client;

import org.jspecify.annotations.NullMarked;
