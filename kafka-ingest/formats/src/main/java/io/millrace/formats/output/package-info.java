/** Blocks to bytes. {@link io.millrace.formats.output.OutputFormats} lists the formats. */
@NullMarked
package io.millrace.formats.output;

import org.jspecify.annotations.NullMarked;
