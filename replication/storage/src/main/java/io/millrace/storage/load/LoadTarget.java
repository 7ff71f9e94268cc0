package io.millrace.storage.load;

import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.replica.TableReplica;

/**
 * This node's replica of a table that is being loaded. It must not merge meanwhile.
 *
 * @param name   for messages
 * @param recipe reads and writes its parts; the rule is not used
 */
public record LoadTarget(String name, TableReplica replica, MergeRecipe recipe, TargetDisk targetDisk) {}
