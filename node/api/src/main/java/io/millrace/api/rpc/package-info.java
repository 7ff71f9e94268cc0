/** The admin RPC: its messages, which are generated from {@code admin.proto}, its errors and its TLS. */
@NullMarked
package io.millrace.api.rpc;

import org.jspecify.annotations.NullMarked;
