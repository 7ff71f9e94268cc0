package io.millrace.database.feature;

import io.millrace.catalog.ddl.StagingLog;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.define.LoggedDdl;

/**
 * What a feature gets when the tables are open, before the node takes its first statement.
 *
 * @param statements gets the feature's tasks, after those of the node itself
 * @param self       as the other nodes know this one
 */
public record OpenNode(StatementTasks statements, LoggedDdl ddl, StagingLog staging, NodeInfo self) {}
