/** What readers and writers of all types share: their base classes, scanning, escapes, sizes and the format settings. */
@NullMarked
package io.millrace.values.text;

import org.jspecify.annotations.NullMarked;
