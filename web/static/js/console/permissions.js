// Short labels for the roles of operators and the scopes of API keys.
import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { shortList } from "./format.js";

const labels = {
  read: t("consoleUsers.permissionRead"),
  operate: t("consoleUsers.permissionOperate"),
  backup: t("consoleUsers.permissionBackup"),
  app: t("consoleUsers.permissionApp"),
  send: t("consoleUsers.permissionSend"),
  manage: t("consoleUsers.permissionManage"),
};

/** @param {string[]} names roles or scopes, as the server names them */
export const permissionList = (names) => html`<span>${shortList(names.map((name) => labels[name] ?? name))}</span>`;
