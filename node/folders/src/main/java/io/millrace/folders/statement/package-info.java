/** SYSTEM PLAN FOLDER, SYSTEM APPLY FOLDER and SYSTEM PULL FOLDER. */
@NullMarked
package io.millrace.folders.statement;

import org.jspecify.annotations.NullMarked;
