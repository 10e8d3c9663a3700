/** The cluster's health: its checks, their mutes, and their entries in the runbook. */
package io.spirula.common.health;
