/** Decompression that formats and the bodies of requests share. */
@NullMarked
package io.millrace.formats.compression;

import org.jspecify.annotations.NullMarked;
