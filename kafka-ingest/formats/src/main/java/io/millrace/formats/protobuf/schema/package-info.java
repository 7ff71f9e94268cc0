/** Parses .proto files (proto2 and proto3) and resolves their names. Start at {@link ProtoSchema}. */
@NullMarked
package io.millrace.formats.protobuf.schema;

import org.jspecify.annotations.NullMarked;
