/** {@code ./jmh/run scale}: whether costs grow with parts, history, cores or distance. Each trial prints counts beside its times. */
@NullMarked
package io.millrace.jmh.scale;

import org.jspecify.annotations.NullMarked;
