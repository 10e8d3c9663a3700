/**
 * The module {@code pg_autoscaler}, which recommends and sets the number of PGs of each pool, and the steps in which
 * PGs are split and merged. Sources: pybind/mgr/pg_autoscaler, mgr/DaemonServer.cc.
 */
package io.spirula.mgr.autoscaler;
