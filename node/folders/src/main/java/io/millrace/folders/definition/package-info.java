/** The definitions of objects in a form that can be compared, whatever their spelling. All of it is pure. */
@NullMarked
package io.millrace.folders.definition;

import org.jspecify.annotations.NullMarked;
