interface Named {
  readonly name: string;
  readonly project?: string | undefined;
  readonly composeService?: string | undefined;
}

/** Returns the name that Compose's replicas have in common, or else the container's own. */
export const groupName = ({ name, project, composeService }: Named): string =>
  project === undefined || composeService === undefined ? name : `${project}-${composeService}`;
