/**
 * The module {@code balancer}, which distributes PGs evenly by upmaps. Sources of the rules: OSDMap::calc_pg_upmaps
 * (osd/OSDMap.cc), pybind/mgr/balancer.
 */
package io.spirula.mgr.balancer;
