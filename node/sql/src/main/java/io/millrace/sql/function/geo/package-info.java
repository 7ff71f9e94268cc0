/** Functions of coordinates. Longitude comes before latitude, and both are in degrees. */
@NullMarked
package io.millrace.sql.function.geo;

import org.jspecify.annotations.NullMarked;
