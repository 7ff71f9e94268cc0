/** What a node and its clients must agree on: the admin RPC, HTTP's encodings, the syntax of configuration files and command lines. */
@NullMarked
package io.millrace.api;

import org.jspecify.annotations.NullMarked;
