export const pages = [];
export const administrationPages = [];
