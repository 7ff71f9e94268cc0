/** Servers that the product talks to. They use none of its code, so cluster tests may use them. */
@NullMarked
package io.millrace.mock;

import org.jspecify.annotations.NullMarked;
