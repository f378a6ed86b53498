// These packages are too large to install for one example. TestExpo checks the SDK against their real declarations.
declare module "@react-native-async-storage/async-storage";
declare module "@react-native-community/netinfo";
declare module "react-native";
