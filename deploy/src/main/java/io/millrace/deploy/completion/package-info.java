/** The completion of {@code millrace} in a shell, made from the options of all commands. */
@NullMarked
package io.millrace.deploy.completion;

import org.jspecify.annotations.NullMarked;
