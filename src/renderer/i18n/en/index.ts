import { common, errors, live } from './common.js';
import { findings } from './findings.js';
import { glossary } from './glossary.js';
import { hosts } from './hosts.js';
import { inspector } from './inspector.js';
import { exports, plan, twin } from './plan.js';
import { consulUi, kv, logs, lookup, metrics, services } from './services.js';
import { topology } from './topology.js';
import { lab, settings, welcome, yard } from './welcome.js';

export const en = {
  common,
  topology,
  inspector,
  glossary,
  hosts,
  findings,
  plan,
  live,
  services,
  kv,
  lookup,
  logs,
  consulUi,
  exports,
  welcome,
  settings,
  yard,
  metrics,
  twin,
  lab,
  errors,
};
