/** Parses .proto files (proto2 and proto3) and resolves their names. Start at {@link ProtoSchema}. */
@NullMarked
package io.millrace.formats.proto;

import org.jspecify.annotations.NullMarked;
