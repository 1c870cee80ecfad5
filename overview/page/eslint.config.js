import typescript from "typescript-eslint";

export default [
    { ignores: ["eslint.config.js"] },
    ...typescript.configs.recommendedTypeChecked,
    {
        languageOptions: { parserOptions: { projectService: true } },
        rules: {
            // Names and messages come from the cluster, and must stay text.
            "no-restricted-properties": ["error", { property: "innerHTML" }, { property: "outerHTML" }, { property: "insertAdjacentHTML" }],
        },
    },
];
