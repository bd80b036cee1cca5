/** Groups of all kinds in a migration: their positions and configs, late commits, and their way back. */
package io.barnabas.broker.tool.mirror.groups;
