declare module "*.css"; // as the types of a bundler do
