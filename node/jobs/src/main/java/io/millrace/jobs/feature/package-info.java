/** Registers the jobs with a node: their runners, their statements, their system table, and the copies of inserts that a rebuild needs. */
@NullMarked
package io.millrace.jobs.feature;

import org.jspecify.annotations.NullMarked;
