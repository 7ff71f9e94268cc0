/** Point, Polygon and the other shapes: names for tuples and arrays of Float64, and their well-known text (WKT). */
@NullMarked
package io.millrace.values.type.geo;

import org.jspecify.annotations.NullMarked;
