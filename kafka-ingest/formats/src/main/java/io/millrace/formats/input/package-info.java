/** Bytes to blocks. {@link io.millrace.formats.input.InputFormats} lists the formats. */
@NullMarked
package io.millrace.formats.input;

import org.jspecify.annotations.NullMarked;
