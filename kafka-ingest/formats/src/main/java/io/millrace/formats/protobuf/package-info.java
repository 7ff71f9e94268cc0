/**
 * Protobuf messages to columns and back.
 *
 * <p>{@link RowMessage} finds the message type. {@link FieldMatcher} matches its fields to the columns, which gives a tree of
 * {@link FieldMatch}. {@link ProtobufRowInput} and {@link ProtobufRowOutput} compile that tree once and then use it for each row.
 * {@link ProtobufFraming} lists how rows are told apart.
 */
@NullMarked
package io.millrace.formats.protobuf;

import org.jspecify.annotations.NullMarked;
